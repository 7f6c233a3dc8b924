import { installedElectron } from '../../scripts/test-electron.mjs'

/** Null where none can be had. The tests of the desktop app are then skipped. */
export const ELECTRON = installedElectron()

/** Xvfb has no graphics card, and Chromium refuses to run its sandbox as root. */
export const ELECTRON_FLAGS = ['--disable-gpu', ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])]
