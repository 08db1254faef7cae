# A release fresh from "mix new". It knows nothing of epmesh.
FROM elixir:1.18

RUN cd /tmp && mix new app && cd app && MIX_ENV=prod mix release --path /app
WORKDIR /app
USER nobody
CMD ["bin/app", "start"]
