# GitHub has never read this file.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /packaging]
    schedule:
      interval: weekly
    groups:
      small-updates:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
