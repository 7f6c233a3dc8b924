import type { ImportInput } from '../../../../shared/contract/contract.ts'
import type { Pasted } from '../../stores/tasks.ts'

/** Maximum number of requests that one task can import. */
export const MAX_TAKEN = 100
/** The server option that sends each request to the server that the file names for it. */
export const AS_WRITTEN = 'as-written'
export const ELSEWHERE = 'elsewhere'
/** Stands for "no environment", because a select option cannot be empty. No real environment has this name. */
export const NO_ENVIRONMENT = '\n'

/** Which requests of a file to import, and where to send them. */
export interface Choice {
  chosen: ReadonlySet<string>
  /** A server of the file, {@link AS_WRITTEN} or {@link ELSEWHERE}. */
  server: string
  address: string
  /** An environment in the file, or {@link NO_ENVIRONMENT}. Undefined until the user chooses. */
  environment?: string | undefined
}

/**
 * Returns the input for importing the file again. It lists the requests even if all are selected, because an import
 * without a selection leaves some out, such as the static files of a recording.
 */
export function inputOf(
  { format, text = '', requests = [], environments }: Pick<Pasted, 'format' | 'text' | 'requests' | 'environments'>,
  { chosen, server, address, environment }: Choice,
): ImportInput {
  const to = server === ELSEWHERE ? address.trim() : server === AS_WRITTEN ? '' : server
  // Exception: if all requests are selected and an environment is chosen, they are not listed, because the environment
  // can change their names.
  const isAll = environment !== undefined && requests.every((request) => chosen.has(request))
  return {
    format: format ?? 'auto',
    text,
    ...(isAll ? {} : { select: requests.filter((request) => chosen.has(request)) }),
    ...(environment === undefined || environment === NO_ENVIRONMENT ? {} : { environment }),
    ...(to === '' ? {} : { server: to }),
    ...(environments === undefined ? {} : { environments }),
  }
}
