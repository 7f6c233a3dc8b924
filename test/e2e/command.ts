import type { Page } from 'playwright-core'
import type { CommandName, Input, Output } from '../../src/shared/contract/contract.ts'
import type { Bridge } from '../../src/shared/contract/rpc.ts'

/** Calls the API from a page of the console or the desktop app. Throws if the call is refused. */
export async function command<Name extends CommandName>(
  page: Page,
  name: Name,
  input: Input<Name>,
): Promise<Output<Name>> {
  return page.evaluate(
    async ([called, body]) => {
      const { stampede } = window as unknown as { stampede?: Bridge }
      if (stampede !== undefined)
        return stampede
          .invoke(called, JSON.parse(body))
          .catch((error) => Promise.reject(new Error(JSON.stringify(error))))
      const response = await fetch(`api/${called}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      })
      if (!response.ok) throw new Error(await response.text())
      return response.json()
    },
    [name as CommandName, JSON.stringify(input)] as const,
  )
}
