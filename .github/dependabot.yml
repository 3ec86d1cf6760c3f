version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
    # CONTRIBUTING.md says why iconv-lite is held back.
    ignore:
      - { dependency-name: iconv-lite, update-types: ['version-update:semver-major'] }

  - package-ecosystem: npm
    directory: /tools
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
    # CONTRIBUTING.md says why TypeScript is held back.
    ignore:
      - { dependency-name: typescript, update-types: ['version-update:semver-major'] }

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
