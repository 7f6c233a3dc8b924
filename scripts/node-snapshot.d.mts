/** The program and the flags that start this Node with a snapshot, if that is possible. */
export function nodeCommand(node?: string): [node: string, ...flags: string[]]
