import type { Readable, Writable } from 'node:stream'
import type { ReadStream } from 'node:tty'
import { LONGEST_JOIN_TEXT, readJoinCode, type JoinCode } from '../../../../shared/cluster/join-code.ts'
import { AppError } from '../../../../shared/errors.ts'
import { roughText } from '../../../../shared/text-encoding.ts'
import { joinCodeInEnvironment } from '../../../config/given-join-code.ts'
import { warningPrinter } from '../../../config/print-warning.ts'

type Input = Readable & Partial<Pick<ReadStream, 'isTTY' | 'setRawMode'>>

export interface CodeInput {
  env: NodeJS.ProcessEnv
  input: Input
  /** Shows the prompt. */
  output: Writable
}

/** A line break ends the input if nothing follows it for this long, ms. A pasted code may have several lines. */
const PASTE_MS = 250
const [CTRL_C, CTRL_D, CTRL_U] = ['\u0003', '\u0004', '\u0015']
const BACKSPACES = ['\b', '\u007f']

/**
 * Gets the join code from the environment, from a pipe, or from the user, without showing it. Throws AppError
 * `bad-input`. Ctrl-C at the prompt ends the process, as it does anywhere else.
 * @param present the code to keep if none is given.
 */
export async function askJoinCode(
  { env, input, output }: CodeInput = { env: process.env, input: process.stdin, output: process.stderr },
  present: JoinCode | null = null,
): Promise<JoinCode> {
  const warnings: string[] = []
  const given = joinCodeInEnvironment(env, warnings)
  warnings.forEach(warningPrinter())
  if (given !== null) return given.value
  if (present !== null && input.isTTY === true) output.write('To keep the present code, only press Enter.\n')
  const text = input.isTTY === true ? await hiddenInput(input, output) : await pipedText(input)
  if (text.trim() !== '') return readJoinCode(text)
  if (present !== null) return present
  throw new AppError('bad-input', 'No join code was given.', {
    hint: 'Paste it at the prompt, pipe it into the command, or set STAMPEDE_JOIN_CODE. On the first host, "sudo stampede cluster code" shows it.',
  })
}

async function pipedText(input: Readable): Promise<string> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of input) {
    bytes = Buffer.concat([bytes, chunk as Buffer])
    if (bytes.length > LONGEST_JOIN_TEXT) break
  }
  return roughText(bytes)
}

/** Reads in raw mode, because the line of a terminal holds only 1,024 characters on macOS. */
function hiddenInput(input: Input, output: Writable): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    let timer: NodeJS.Timeout | undefined
    const stop = (): void => {
      clearTimeout(timer)
      input.off('data', read).off('end', finish).pause()
      input.setRawMode?.(false)
      output.write('\n')
    }
    const finish = (): void => {
      stop()
      resolve(text)
    }
    const read = (chunk: Buffer): void => {
      clearTimeout(timer)
      for (const key of chunk.toString('latin1')) {
        if (key === CTRL_D) return finish()
        if (key === CTRL_C) {
          stop()
          return void process.kill(process.pid, 'SIGINT')
        }
        if (key === CTRL_U) text = ''
        else text = BACKSPACES.includes(key) ? text.slice(0, -1) : text + key
      }
      if (/[\r\n]$/.test(text)) timer = setTimeout(finish, PASTE_MS)
    }
    // The echo is off before the prompt invites anybody to paste.
    input.setRawMode?.(true)
    input.on('data', read).on('end', finish).resume()
    output.write('Paste the join code and press Enter (it is not shown): ')
  })
}
