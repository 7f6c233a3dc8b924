import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { app } from 'electron'
import type { Dialogs } from './dialogs.ts'
import type { Words } from './words.ts'

/** In the PATH of every terminal on macOS. */
const PLACE = '/usr/local/bin/stampede'
/**
 * AppleScript that creates the link. macOS asks for an administrator's password, because the system owns the folder.
 */
const SCRIPT = [
  'on run argv',
  `do shell script "mkdir -p /usr/local/bin && ln -sfn " & quoted form of (item 1 of argv) & " ${PLACE}" with administrator privileges`,
  'end run',
]

/** Makes the command line of this app available in terminals, on macOS. */
export async function installCommand(dialogs: Dialogs, text: Words): Promise<void> {
  // Outside the Applications folder, macOS runs an app from a temporary location, so the link would break.
  if (!app.isInApplicationsFolder()) return dialogs.tell('info', text.moveToApplications)
  try {
    await promisify(execFile)('/usr/bin/osascript', [
      ...SCRIPT.flatMap((line) => ['-e', line]),
      join(process.resourcesPath, 'bin', 'stampede'),
    ])
    await dialogs.tell('info', text.commandInstalled)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    // -128: the user has cancelled
    if (!reason.includes('-128')) await dialogs.tell('error', text.commandNotInstalled, reason)
  }
}
