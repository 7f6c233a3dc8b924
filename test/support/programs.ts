/**
 * The name of a program that is not part of the system, for starting it. Throws in a test of the first tier, which
 * would otherwise pass wherever the program happens to be installed.
 */
export function otherProgram(name: string): string {
  if (process.env['TEST_TIER'] === 'first')
    throw new Error(`This test starts ${name}, so the name of its file must end in .integration.test.ts`)
  return name
}
