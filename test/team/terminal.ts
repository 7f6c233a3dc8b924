import { once } from 'node:events'
import { stripVTControlCharacters } from 'node:util'
import { say } from '../../scripts/process.mjs'
import type { Container } from './containers.ts'

export const USER = { name: 'ada', home: '/home/ada' }

/** Adds an ordinary user who may use sudo, as the image of a cloud provider has one. */
export async function addUser(machine: Container): Promise<void> {
  await machine.sh(`useradd --create-home ${USER.name}; echo '${USER.name} ALL=NOPASSWD: ALL' > /etc/sudoers.d/user`)
}

/** The user at the terminals of all machines, who agrees to every question. */
export class Terminal {
  /** Each command so far, without the name of its machine. */
  readonly typed: string[] = []
  /** What the user pastes when a command asks for the join code. */
  clipboard = ''

  /** Resolves with what the screen has shown. Throws if the command ends with another exit code. */
  async type(machine: Container, command: string, expected = 0): Promise<string> {
    say(`${machine.name}$ ${command}`)
    this.typed.push(command)
    const child = machine.spawn(`exec su --login ${USER.name} -c "exec script -qec '${command}' /dev/null"`)
    let [screen, answered] = ['', 0]
    const read = (text: string): void => {
      screen += text
      const answer = this.#answerTo(stripVTControlCharacters(screen.slice(answered)))
      if (answer === null) return
      answered = screen.length
      child.stdin!.write(`${answer}\r`)
    }
    for (const stream of [child.stdout!, child.stderr!]) stream.setEncoding('utf8').on('data', read)
    const [code] = await once(child, 'close', { signal: AbortSignal.timeout(900_000) }).catch(() => ['no end'])
    const shown = stripVTControlCharacters(screen).replaceAll('\r', '')
    if (code !== expected) throw new Error(`${machine.name}: "${command}" ended with ${code}\n${shown}`)
    return shown
  }

  #answerTo(text: string): string | null {
    if (/Paste the join code.*: /.test(text)) return this.clipboard
    return /\[y\/n\] $/i.test(text) ? 'y' : null
  }
}
