# What only a real Electron can take: its fuses. Used by .github/workflows/release.yml.
extends: ./electron-builder.yml
electronFuses:
  resetAdHocDarwinSignature: true # changing a fuse breaks the signature, and without any, Apple silicon does not start the app
  runAsNode: true # the command line and worker hosts run on it
  enableCookieEncryption: false # the app stores no cookies, and macOS would ask for the keychain at the start
  enableNodeOptionsEnvironmentVariable: true # otherwise Electron deletes NODE_EXTRA_CA_CERTS
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
