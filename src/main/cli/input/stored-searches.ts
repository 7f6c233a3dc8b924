import { existsSync } from 'node:fs'
import { storedSearches } from '../../../shared/capacity/stored-searches.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { END_OF_ID, isFile, type StoreFlags } from './stored.ts'
import { resultTexts, searchInFile } from '../../app/files/result-files.ts'

/** The last capacity searches of this machine. A cluster has only the runs of their levels. */
export async function searchesOfMachine({ dataDir }: StoreFlags): Promise<CapacityView[]> {
  const store = await (await import('../../app/files/stored-data.ts')).openTasks(dataDir)
  return storedSearches(store).finally(() => store.close())
}

/**
 * Reads each argument as the id of a search, the end of one, or a file that `stampede capacity` has written. Null if
 * none is a search. Throws AppError `bad-input` if only some are, or if there are more than two.
 */
export async function readSearches(
  wanted: readonly string[],
  flags: StoreFlags,
  textOf = resultTexts(),
): Promise<CapacityView[] | null> {
  const stored = wanted.some((one) => END_OF_ID.test(one)) ? await searchesOfMachine(flags) : []
  const read = async (one: string): Promise<CapacityView | undefined> =>
    isFile(one)
      ? searchInFile(one, textOf)
      : stored.find(({ id }) => END_OF_ID.test(one) && id.endsWith(one.toUpperCase()))
  const found = await Promise.all(wanted.map(read))
  const searches = found.filter((one) => one !== undefined)
  if (searches.length === 0) return null
  if (searches.length === wanted.length && searches.length <= 2) return searches
  const missing = wanted.find((one) => isFile(one) && !existsSync(one))
  if (missing !== undefined)
    throw new AppError('not-found', `There is no file ${missing}.`, { hint: 'Check the path.' })
  throw new AppError('bad-input', msg('capacity.twoSearches'), { hint: msg('capacity.nameSearches') })
}
