# Pandoc's options for the man pages. To read one:
#     pandoc -d packaging/man/pandoc.yaml packaging/man/epmesh.1.md | man -l -
from: gfm+yaml_metadata_block
to: man
standalone: true
fail-if-warnings: true
filters:
  - ${.}/filter.lua
variables:
  # So that users can copy names and options: no hyphenation, and no typographic hyphens.
  header-includes: [.nr HY 0, .nh, .ad l, .tr -\-]
