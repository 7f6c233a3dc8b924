import type { Lease } from '../../../../shared/cluster/cluster.ts'
import type { Guarded, Job, JobStanding, JobState, PieceOutcome } from '../../cluster-state.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { script } from '../link/script.ts'
import { jobResultShape, jobShape, pieceShape } from '../envelopes/shapes.ts'
import { guardedOf, replyList, numberOf, pairsOf, replyText, type RedisSpace } from '../link/space.ts'

/**
 * The jobs of a cluster in Redis. Outcomes and results with a wrong signature are not returned. The piece of such an
 * outcome still counts as done, and the master treats it as failed.
 */
export class RedisJobs implements JobState {
  readonly #space: RedisSpace
  readonly #vault: Vault

  constructor(space: RedisSpace, vault: Vault) {
    this.#space = space
    this.#vault = vault
  }

  async submit(job: Job): Promise<boolean> {
    const { id, kind, pieces } = job
    return (
      (await this.#space.aside.run(jobSubmit, [
        id,
        this.#vault.seal('job', `jobs/${id}`, { id, kind, pieces }),
        this.#vault.seal('job', `job-wholes/${id}`, job),
      ])) === 1
    )
  }

  async all(): Promise<JobStanding[]> {
    const flat = replyList(await this.#space.run(jobAll))
    return Array.from({ length: Math.floor(flat.length / 4) }, (_, index) =>
      flat.slice(4 * index, 4 * index + 4),
    ).flatMap(([id, sealed, done, over]) => {
      const head = this.#vault.open<Pick<Job, 'id' | 'kind' | 'pieces'>>(
        'job',
        `jobs/${replyText(id)}`,
        replyText(sealed),
        jobShape,
        (value) => value.id === id,
      )
      return head === null ? [] : [{ ...head, done: over === 1 ? head.pieces : numberOf(done), finished: over === 1 }]
    })
  }

  async job(jobId: string): Promise<Job | null> {
    const sealed = await this.#space.ask((redis) => redis.hget(`${this.#space.prefix}job-wholes`, jobId))
    return this.#vault.open<Job>('job', `job-wholes/${jobId}`, replyText(sealed), jobShape, ({ id }) => id === jobId)
  }

  async deliver(jobId: string, piece: number, outcome: PieceOutcome): Promise<boolean> {
    return (
      (await this.#space.run(jobDeliver, [
        jobId,
        piece,
        this.#vault.seal('piece', piecePlace(jobId, piece), outcome),
      ])) === 1
    )
  }

  async delivered(jobId: string): Promise<number[]> {
    return (await this.#space.ask((redis) => redis.hkeys(this.#keyOf(jobId)))).map(Number).filter(Number.isSafeInteger)
  }

  async outcomes(jobId: string): Promise<Map<number, PieceOutcome>> {
    const found = pairsOf(await this.#space.ask((redis) => redis.call('HGETALL', this.#keyOf(jobId))))
    return new Map(
      found.flatMap(([field, sealed]) => {
        const piece = Number(field)
        const outcome = this.#vault.open<PieceOutcome>('piece', piecePlace(jobId, piece), replyText(sealed), pieceShape)
        return outcome === null ? [] : [[piece, outcome] as const]
      }),
    )
  }

  async finish(lease: Lease, jobId: string, result: unknown): Promise<Guarded<'done' | 'over'>> {
    const sealed = this.#vault.seal('job', `job-results/${jobId}`, { value: result })
    return guardedOf(await this.#space.run(jobFinish, [lease.epoch, lease.token, jobId, sealed]), ([outcome]) =>
      outcome === 'done' ? 'done' : 'over',
    )
  }

  async result(jobId: string): Promise<{ value: unknown } | null> {
    const sealed = await this.#space.aside.ask((redis) => redis.hget(`${this.#space.prefix}job-results`, jobId))
    return this.#vault.open<{ value: unknown }>('job', `job-results/${jobId}`, replyText(sealed), jobResultShape)
  }

  async forget(jobId: string): Promise<void> {
    await this.#space.aside.run(jobForget, [jobId])
  }

  #keyOf(jobId: string): string {
    return `${this.#space.prefix}job:${jobId}`
  }
}

function piecePlace(jobId: string, piece: number): string {
  return `job/${jobId}/${piece}`
}

/**
 * Adds a job, unless its id is taken.
 *
 * KEYS 1 prefix
 * ARGV 1 job · 2 envelope without payload · 3 envelope of the whole job
 * returns 1, or 0 if the id is taken
 */
const jobSubmit = script(
  'job-submit',
  `
local added = redis.call('HSETNX', P .. 'jobs', ARGV[1], ARGV[2])
if added == 1 then
  redis.call('HSET', P .. 'job-wholes', ARGV[1], ARGV[3])
  notify('intents')
end
return added
`,
  'bulk',
)

/**
 * Returns all jobs with their progress.
 *
 * KEYS 1 prefix
 * returns {job, envelope without payload, pieces done, 1 if it is finished, …}
 */
const jobAll = script(
  'job-all',
  `
local found, jobs = {}, redis.call('HGETALL', P .. 'jobs')
for i = 1, #jobs, 2 do
  local done = redis.pcall('HLEN', P .. 'job:' .. jobs[i])
  found[#found + 1] = jobs[i]
  found[#found + 1] = jobs[i + 1]
  found[#found + 1] = type(done) == 'number' and done or 0
  found[#found + 1] = redis.call('HEXISTS', P .. 'job-results', jobs[i])
end
return found
`,
)

/**
 * Stores the outcome of a piece, unless the job is finished or the piece already has one.
 *
 * KEYS 1 prefix
 * ARGV 1 job · 2 piece · 3 envelope
 * returns 1, or 0 if the outcome was ignored
 */
const jobDeliver = script(
  'job-deliver',
  `
if redis.call('HEXISTS', P .. 'jobs', ARGV[1]) == 0 or redis.call('HEXISTS', P .. 'job-results', ARGV[1]) == 1 then return 0 end
local added = redis.call('HSETNX', P .. 'job:' .. ARGV[1], ARGV[2], ARGV[3])
if added == 1 then notify('results') end
return added
`,
  'bulk',
)

/**
 * Stores the result of a job once, and deletes the outcomes of its pieces.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 job · 4 envelope
 * returns {'ok', 'done' | 'over'} or {'fenced', epoch | '', node | ''}
 */
const jobFinish = script(
  'job-finish',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end
if redis.call('HEXISTS', P .. 'jobs', ARGV[3]) == 0 or redis.call('HSETNX', P .. 'job-results', ARGV[3], ARGV[4]) == 0 then return { 'ok', 'over' } end
redis.call('DEL', P .. 'job:' .. ARGV[3])
notify('live')
return { 'ok', 'done' }
`,
)

/**
 * Deletes all data of a job.
 *
 * KEYS 1 prefix
 * ARGV 1 job
 */
const jobForget = script(
  'job-forget',
  `
for _, name in ipairs({ 'jobs', 'job-wholes', 'job-results' }) do redis.call('HDEL', P .. name, ARGV[1]) end
redis.call('DEL', P .. 'job:' .. ARGV[1])
notify('intents')
return 'done'
`,
)
