import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { StepSpec, TaskSpec } from '../../../../src/shared/task/task.ts'

/** Tasks as the recorder writes them, for a small tracker of issues. */

export type Sent = Partial<StepSpec> & { line: string; status?: number; sends?: Partial<StepSpec['request']> }
export type Clicks = Record<string, Sent[]>

export const SITE = 'http://127.0.0.1:8080'

export function recording(clicks: Clicks, fields: Record<string, unknown> = {}, site = SITE): TaskSpec {
  const counts = new Map<string, number>()
  const stepOf = ({ line, status = 200, sends, checks = [], ...rest }: Sent): StepSpec => {
    const [method = '', path = ''] = line.split(' ')
    const label = line.replace(/\?.*/, '').replace(/\d+|\{\{.*?\}\}/g, '{id}')
    const n = counts.set(label, (counts.get(label) ?? 0) + 1).get(label)!
    const request = { method, url: site + path, headers: {}, ...sends }
    return { name: n === 1 ? label : `${label} ${n}`, request, checks: [`status == ${status}`, ...checks], ...rest }
  }
  const transactions = Object.entries(clicks).map(([name, sent]) => ({ name, steps: sent.map(stepOf) }))
  return requireTaskSpec({
    load: { rate: 1, duration: '30s' },
    thresholds: ['errors < 1%'],
    data: { users: { csv: 'users.csv', mode: 'user', reuse: true, content: 'name,password\nada,secret\n' } },
    draw: { title: 'A title {{digits 10}}', severity: 'high{{digits 10}}' },
    steps: transactions.flatMap(({ steps }) => steps),
    flow: transactions.map(({ name, steps }) => ({ transaction: name, do: steps.map((step) => step.name) })),
    ...fields,
  })
}

export const LOGIN: Clicks = {
  Tracker: [{ line: 'GET /login', extract: { token: 'input token' }, thinkTime: '1s' }],
  'Sign In': [
    {
      line: 'POST /login',
      status: 303,
      sends: { form: { user: '{{users.name}}', password: '{{users.password}}', token: '{{step.token}}' } },
    },
    { line: 'GET /issues', thinkTime: '2s' },
  ],
}

export function newIssue(form: Record<string, string> = {}, checks: string[] = []): Clicks {
  return {
    'New issue': [{ line: 'GET /issues/new', extract: { csrf: 'input csrf' }, thinkTime: '3s' }],
    Save: [
      {
        line: 'POST /issues',
        status: 303,
        sends: { form: { csrf: '{{step.csrf}}', title: '{{draw.title}}', ...form } },
        extract: { issue_id: 'header location "/issues/(\\d+)"' },
      },
      { line: 'GET /issues/{{step.issue_id}}', checks: ['body contains "{{draw.title}}"', ...checks], thinkTime: '4s' },
    ],
  }
}

export const LOGOUT: Clicks = { 'Sign Out': [{ line: 'GET /logout', status: 303 }, { line: 'GET /login' }] }

export const VISIT: Clicks = { ...LOGIN, ...newIssue(), ...LOGOUT }

export function stepNamed(task: Pick<TaskSpec, 'steps'>, name: string): StepSpec {
  const step = task.steps?.find((one) => one.name === name)
  if (step === undefined) throw new Error(`No step ${name} among ${task.steps?.map((one) => one.name).join(', ')}`)
  return step
}

/** Changes a task as its text would be changed. */
export function edited(task: TaskSpec, ...changes: [from: string | RegExp, to: string][]): TaskSpec {
  const { request: _, ...written } = task
  return requireTaskSpec(
    JSON.parse(changes.reduce((text, [from, to]) => text.replaceAll(from, to), JSON.stringify(written))),
  )
}
