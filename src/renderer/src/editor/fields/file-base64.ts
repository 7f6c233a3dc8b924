/** Reads a file as base64, the format in which a task stores it. */
export async function base64Of(file: File): Promise<string> {
  return (await file.bytes()).toBase64()
}

/** Returns the number of bytes that a base64 text encodes. */
export function bytesIn(base64: string): number {
  return Math.floor((base64.replace(/=+$/, '').length * 3) / 4)
}
