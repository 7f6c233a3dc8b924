import { AppError } from '../../../shared/errors.ts'
import { english } from '../../../shared/messages/message.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import {
  isSamePlace,
  mainPlaces,
  movedTask,
  placeOf,
  serverText,
  type Place,
} from '../../../shared/environments/servers.ts'
import { requestUrls, type Fields } from '../../../shared/environments/task-urls.ts'

/**
 * `--target URL`: runs the same task against another server. Only requests to the task's main host move; those to other
 * hosts, such as an identity provider, are unchanged. If the task uses `{{env.TARGET}}`, only those URLs move.
 */

const IN_TASK = "Write the server as a variable in the task, e.g. url: '{{env.TARGET}}/orders'."

/** Parses the value of `--target`. Throws AppError `bad-input`. */
export function parseTarget(written: string): URL {
  const read = readTargetUrl(written)
  if (!read.ok) throw new AppError('bad-input', `--target: ${english(read.message)}`, { hint: read.hint })
  const url = new URL(read.url)
  if (url.search === '') return url
  throw new AppError('bad-input', '--target: a server URL cannot have a query.', { hint: `Remove ${url.search}` })
}

/**
 * Points the requests of a valid task at the other server. Also returns a sentence that says what was changed. Throws
 * AppError `bad-input` if the task's main host is ambiguous.
 */
export function moveTask(task: Fields, to: URL): { task: Fields; moved: string } {
  const places = requestUrls(task).map(placeOf)
  const from = usualPlace(task)
  const others = [...new Set(places.map(({ host }) => host))].filter((host) => host !== from.host)
  const fixed = requestUrls(task).find(
    (url) => isSamePlace(placeOf(url), from) && ['grpc', 'tcp'].includes(protocolOf(url)),
  )
  if (to.pathname !== '/' && fixed !== undefined)
    throw new AppError('bad-input', 'Nothing was sent.', {
      problems: [{ path: '--target', message: `${fixed} cannot be moved below the path ${to.pathname}.` }],
    })
  const moved = movedTask(task, () => ({ from, to }))
  const count = places.filter(({ host }) => host === from.host).length
  return { task: moved, moved: movedText(`${count} ${count === 1 ? 'request' : 'requests'}`, from, to, others) }
}

/** Returns the host that most requests go to. Throws AppError `bad-input` if there is a tie. */
function usualPlace(task: Fields): Place {
  const [first, second] = mainPlaces(task)
  if (second !== undefined)
    throw new AppError(
      'bad-input',
      `--target: it is not clear which requests to move: as many go to ${first!.host} as to ${second.host}.`,
      { hint: IN_TASK },
    )
  return first!
}

export function movedText(what: string, from: Place, to: URL, others: readonly string[]): string {
  const rest = others.length === 0 ? '' : ` Requests to ${others.join(', ')} are not moved.`
  const before = `${from.host}${from.port && `:${from.port}`}`
  return `Target: ${what} ${before === to.host ? 'sent' : `moved from ${before}`} to ${serverText(to)}.${rest}`
}
