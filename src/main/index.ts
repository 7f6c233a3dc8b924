import { enableCompileCache } from 'node:module'
import { app } from 'electron'

// Entry point of the desktop app. All other code is loaded after this call, so that it comes from the cache.
enableCompileCache()

// Electron connects to the display only after this module has been evaluated. Waiting here lets a command run without one.
const { commandIn, runCommand } = await import('./desktop/command-line.ts')
const command = commandIn(process.argv, app.isPackaged)
if (command !== null) process.exit(await runCommand(new URL('./cli.js', import.meta.url), command))

const { launch } = await import('./desktop.ts')
launch()
