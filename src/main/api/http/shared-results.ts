import type { Api } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { same } from './sign-in.ts'

/**
 * A shared result comes from the same server as the console, where the reader may be signed in. `sandbox` gives the
 * page an origin of its own, so that nothing in it could use the console, even if its escaping failed.
 */
export const SHARED_HEADERS = {
  'content-security-policy': "sandbox allow-scripts allow-downloads; frame-ancestors 'none'",
  'x-robots-tag': 'noindex',
}

/** The document behind a link. Null if the link was never made or was revoked, or if a run was deleted. */
export async function sharedResult(api: Api, path: string, language: Language): Promise<string | null> {
  const share = (await api['share.list']({})).find((one) => same(path, one.path))
  if (share === undefined) return null
  const { ids } = share
  const [id = ''] = ids
  try {
    const report = ids.length === 1 ? api['run.report']({ id, language }) : api['run.compareReport']({ ids, language })
    return (await report).text
  } catch (error) {
    if (error instanceof AppError && error.code === 'not-found') return null
    throw error
  }
}

/** Adds the `sharing` capability. Only this server serves shared results, so only its screens offer such links. */
export function withSharing(api: Api, address: string | null): Api {
  return {
    ...api,
    'app.capabilities': async (input) => ({ ...(await api['app.capabilities'](input)), sharing: { address } }),
  }
}
