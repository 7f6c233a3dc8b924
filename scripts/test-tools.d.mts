export const TOOLS: Record<string, string>
export const DESKTOP_TOOLS: Record<string, string>
export function haveTestTools(tools: Record<string, string>): boolean
export function installWithoutServices(packages: string[]): boolean
