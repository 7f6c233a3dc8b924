// All that the program allows for in Electron 41, on which the desktop tests can run. Its Node is older than that of releases.

/** The flag that permits the network. The Node of Electron 41 refuses it, and always permits the network. */
export const ALLOW_NET: readonly string[] = process.versions['electron']?.startsWith('41.') ? [] : ['--allow-net']
