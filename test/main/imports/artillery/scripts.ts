import type { Imported, ImportInput } from '../../../../src/shared/contract/contract.ts'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { readerOf } from '../jmeter/plan-text.ts'

/** Small test scripts of Artillery. All requests go to http://shop.test unless they say otherwise. */

interface Parts {
  config?: object
  scenarios?: object[]
  [part: string]: unknown
}

export function importScript(
  { config = {}, ...parts }: Parts,
  options: Partial<ImportInput> = {},
  files: Record<string, string> = {},
): Promise<Imported> {
  const script = { config: { target: 'http://shop.test', ...config }, ...parts }
  return importText({ format: 'auto', text: JSON.stringify(script), ...options }, readerOf(files), {
    readCode: (path) => files[path] ?? null,
  })
}

/** Imports one scenario. */
export function importFlow(flow: object[], config: object = {}, files: Record<string, string> = {}): Promise<Imported> {
  return importScript({ config, scenarios: [{ flow }] }, {}, files)
}
