import { demoSpec } from '../../../shared/task/demo-task.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'

/** Requests per second for a target of the user, which may be a small or a shared server. */
const OWN_RATE = 10

/** The fields of the first screen. */
export interface FirstForm {
  url: string
  /** Null until the user types one. */
  rate: string | null
  duration: string
}

export function firstRate({ url, rate }: FirstForm, demoUrl: string): string {
  return rate ?? String(url !== '' && url === demoUrl ? demoSpec(url).load.rate : OWN_RATE)
}

export function firstTask(form: FirstForm, demoUrl: string): ReturnType<typeof parseTaskSpec> {
  const { url, duration } = form
  return parseTaskSpec({
    ...demoSpec(url),
    ...(url !== demoUrl && { name: url.replace(/^https?:\/\//, '').slice(0, 200) }),
    load: { rate: firstRate(form, demoUrl), duration },
  })
}
