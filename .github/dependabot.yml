version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site, /tools]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
    # docs/internals/adr/0007-pinned-tools.md says why these are held back.
    ignore:
      - { dependency-name: '@aws-sdk/*' }
      - { dependency-name: '@oclif/*', update-types: ['version-update:semver-major'] }
      - { dependency-name: '@oclif/plugin-autocomplete', versions: ['>=3.3'] }
      - { dependency-name: '@smithy/*' }
      - { dependency-name: '@types/node', update-types: ['version-update:semver-major'] }
      - { dependency-name: dependency-cruiser, update-types: ['version-update:semver-major'] }
      - { dependency-name: fast-check, update-types: ['version-update:semver-major'] }
      - { dependency-name: knip, versions: ['>=6.56'] }
      - { dependency-name: string-width, update-types: ['version-update:semver-major'] }
      - { dependency-name: typescript, update-types: ['version-update:semver-major'] }
      - { dependency-name: vitest, update-types: ['version-update:semver-major'] }
      - { dependency-name: wrap-ansi, update-types: ['version-update:semver-major'] }

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
