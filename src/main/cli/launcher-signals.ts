import { connect } from 'node:net'
import { exitCodeOfSignal } from './output/exit-codes.ts'

/**
 * Receives Ctrl-C and the closing of the console from the launcher of the Windows package (`resources/windows/launcher.c`).
 * Electron joins the console only if its output is not redirected, and otherwise gets neither. If it does, a signal
 * arrives twice, as it does under npm.
 */
export function receiveLauncherSignals(pipe: string): void {
  connect(pipe)
    .on('data', (letters) => {
      for (const letter of letters.toString()) raise(letter === 'H' ? 'SIGHUP' : 'SIGINT')
    })
    // Without a connection, the launcher ends this process at Ctrl-C.
    .on('error', () => undefined)
    .unref()
}

function raise(signal: NodeJS.Signals): void {
  if (!process.emit(signal, signal)) process.exit(exitCodeOfSignal(signal))
}
