import type { Page } from 'playwright-core'
import type { CommandName, Input, Output } from '../../src/shared/contract/contract.ts'

/** Calls the HTTP API of a console from its page. Throws if the call is refused. */
export async function command<Name extends CommandName>(
  page: Page,
  name: Name,
  input: Input<Name>,
): Promise<Output<Name>> {
  return page.evaluate(
    async ([path, body]) => {
      const response = await fetch(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
      if (!response.ok) throw new Error(await response.text())
      return response.json()
    },
    [`api/${name}`, JSON.stringify(input)] as const,
  )
}
