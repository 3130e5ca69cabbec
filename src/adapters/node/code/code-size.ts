// Limits the size of a world's code, so that every machine can fetch it.

/** A new machine gets a version in one answer of at most 64 MB, in Base64. */
export const CODE_BYTES_MAX: number = 45 * 1024 * 1024;
export const TOO_LARGE: string =
  `Nothing was published, because the world file and its imports exceed ${CODE_BYTES_MAX / 1024 / 1024} MB. ` +
  "Machines can't pass on more. Import fewer packages or less data.";
