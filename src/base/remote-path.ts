// Recognises a URL or another machine's path where a local path belongs.
//
// A file system would take `s3://bucket/x` for a folder named `s3:`. One letter before the colon is a Windows drive.

/** Whether the text looks like `s3://bucket/x` or `user@host:path`. */
export function isRemotePath(text: string): boolean {
  return /^\s*(?:[a-z][a-z\d+.-]+:[/\\]|[\w.-]+@[\w.-]+:)/i.test(text);
}
