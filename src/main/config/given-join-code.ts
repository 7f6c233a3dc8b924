import { existsSync } from 'node:fs'
import { holdsJoinCode } from '../../shared/cluster/holds-join-code.ts'
import { readJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/store.ts'
import { messageOfField } from '../../shared/messages/message.ts'
import { HOST_JOIN_CODE } from './node-flags.ts'
import { readSecretText } from './secret.ts'
import type { GivenValue } from './sources.ts'

const [TEXT, FILE] = ['STAMPEDE_JOIN_CODE', 'STAMPEDE_JOIN_CODE_FILE']

/** The variable that holds a join code or the path of one. The code itself comes first. */
export function joinCodeVariable(env: NodeJS.ProcessEnv): GivenValue | null {
  const name = [TEXT, FILE].find((one) => env[one])
  return name === undefined ? null : { value: env[name]!, source: 'environment', name }
}

/** The file of `stampede cluster join` or `cluster init`, if it exists. */
export function joinCodeFile(path: string | undefined): GivenValue | null {
  if (path === undefined || !existsSync(path)) return null
  return { value: path, source: path === HOST_JOIN_CODE ? 'host' : 'joined', name: path }
}

/** Throws AppError `bad-input`, which names the variable or the file. */
export function readGivenCode(given: GivenValue, warnings: string[]): JoinCode {
  if (given.name === FILE && holdsJoinCode(given.value))
    throw new AppError('bad-input', msg('joinCode.notAPath'), { hint: msg('joinCode.otherVariable') })
  const text = given.name === TEXT ? given.value : readSecretText(given, warnings)
  try {
    return readJoinCode(text)
  } catch (error) {
    const own = messageOfField((error as AppError).toJSON(), 'hint')
    const hint = given.source === 'joined' ? msg('joinCode.joinOrLeave') : own
    const message = msg('text.placed', { place: given.name, problem: errorReason(error) })
    throw new AppError('bad-input', message, hint === undefined ? {} : { hint })
  }
}

/** The code in `STAMPEDE_JOIN_CODE`, else that in the file `STAMPEDE_JOIN_CODE_FILE`. Throws AppError `bad-input`. */
export function joinCodeInEnvironment(env: NodeJS.ProcessEnv, warnings: string[] = []): GivenValue<JoinCode> | null {
  const given = joinCodeVariable(env)
  return given && { ...given, value: readGivenCode(given, warnings) }
}
