import { holdsJoinCode } from '../../shared/cluster/holds-join-code.ts'
import { readJoinCode, type JoinCode } from '../../shared/cluster/join-code.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/store.ts'
import { messageOfField } from '../../shared/messages/message.ts'
import { readSecretText } from './secret.ts'
import type { GivenValue } from './sources.ts'

/** The code in `STAMPEDE_JOIN_CODE`, else that in the file `STAMPEDE_JOIN_CODE_FILE`. Throws AppError `bad-input`. */
export function joinCodeInEnvironment(env: NodeJS.ProcessEnv, warnings: string[] = []): GivenValue<JoinCode> | null {
  const [text, path] = [env['STAMPEDE_JOIN_CODE'], env['STAMPEDE_JOIN_CODE_FILE']]
  if (text) return parsed({ value: text, source: 'environment', name: 'STAMPEDE_JOIN_CODE' })
  if (!path) return null
  if (holdsJoinCode(path))
    throw new AppError('bad-input', msg('joinCode.notAPath'), { hint: msg('joinCode.otherVariable') })
  const file: GivenValue = { value: path, source: 'environment', name: 'STAMPEDE_JOIN_CODE_FILE' }
  return parsed({ ...file, value: readSecretText(file, warnings) })
}

function parsed(given: GivenValue): GivenValue<JoinCode> {
  try {
    return { ...given, value: readJoinCode(given.value) }
  } catch (error) {
    const hint = messageOfField((error as AppError).toJSON(), 'hint')
    const message = msg('text.placed', { place: given.name, problem: errorReason(error) })
    throw new AppError('bad-input', message, hint === undefined ? {} : { hint })
  }
}
