import { randomBytes } from 'node:crypto'
import type { Api, Share } from '../../shared/contract/contract.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'
import type { ApiParts } from './parts.ts'
import { resultOf } from './result-commands.ts'

type ShareCommand = (`share.${string}` & keyof Api) | 'run.delete'
type Parts = Pick<ApiParts, 'tasks' | 'live' | 'settings' | 'keepCopy'>

const KEY = 'shares'
/** The console's server serves shared results under this path, without a sign-in. */
export const SHARED_PATH = '/shared/'

/**
 * Links to results. They are stored with the settings of this machine, so they still work after a restart.
 * @param deleteRun is wrapped, so that `run.delete` also deletes the links to the run.
 */
export function shareCommands(parts: Parts, deleteRun: Api['run.delete']): Pick<Api, ShareCommand> {
  const { settings } = parts
  const read = async (): Promise<Share[]> => JSON.parse((await settings.setting(KEY)) ?? '[]') as Share[]
  const changes = new SerialQueue()
  /** Applies changes one at a time, because each rewrites the whole list. */
  const change = <T>(work: (shares: Share[]) => Promise<T>): Promise<T> => changes.run(async () => work(await read()))
  const write = (shares: readonly Share[]): Promise<void> => settings.setSetting(KEY, JSON.stringify(shares))

  return {
    'share.list': read,
    'share.create': async ({ ids }) => {
      await Promise.all(ids.map((id) => resultOf(parts, id)))
      for (const id of ids) await parts.keepCopy?.(id)
      return change(async (shares) => {
        const known = shares.find((share) => isOf(share, ids))
        if (known !== undefined) return known
        const share = { ids, path: `${SHARED_PATH}${randomBytes(24).toString('base64url')}`, createdAt: Date.now() }
        await write([share, ...(await existing(parts, shares))])
        return share
      })
    },
    'share.revoke': ({ ids }) =>
      change(async (shares) => {
        await write(shares.filter((share) => !isOf(share, ids)))
        return {}
      }),

    // The links are deleted too. Otherwise they would work for as long as the cluster state still has the run.
    'run.delete': async ({ id }) => {
      await deleteRun({ id })
      return change(async (shares) => {
        const others = shares.filter(({ ids }) => !ids.includes(id))
        if (others.length < shares.length) await write(others)
        return {}
      })
    },
  }
}

function isOf(share: Share, ids: readonly string[]): boolean {
  return share.ids.join() === ids.join()
}

/** Filters out the links to deleted runs. */
async function existing({ tasks }: Parts, shares: readonly Share[]): Promise<Share[]> {
  const runs = new Set(shares.flatMap(({ ids }) => ids))
  const known = new Set<string>()
  for (const id of runs) if ((await tasks.run(id)) !== null) known.add(id)
  return shares.filter(({ ids }) => ids.every((id) => known.has(id)))
}
