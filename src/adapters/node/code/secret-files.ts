// Recognises files that hold secrets, so that no world's folder or backup gets a copy of them.
//
// `file-reads.ts` asks for each file that a world file reads. docs/reference/configuration.md lists the same rules.

const SECRET_PATHS: readonly RegExp[] = [
  /\/\.env[^/]*$|\.env$/i,
  /\.(?:pem|key|p8|p12|pfx|ppk|jks|keystore)$/i,
  /\/(?:\.npmrc|\.netrc|\.pgpass|id_rsa|id_ecdsa|id_ed25519)$/,
  // The word must come last: `secret-rooms.json` and `keys.csv` are a game's data.
  /[/._-](?:(?:api)?key|token|password|secrets?|credentials?)(?:\.(?:txt|json|ya?ml|toml|ini))?$/i,
  /\/(?:\.ssh|\.aws|\.gnupg|\.kube|\.docker)\/|\/\.?(?:secrets|credentials)(?:\/[^/]+){1,3}$/i,
  // The environment of a process can be read as a file.
  /^\/(?:proc|sys|dev|run\/secrets|run\/credentials)\//,
];

const SECRET_TEXTS: readonly RegExp[] = [
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY/,
  /(?:(?:api|private|secret|access)[_-]?key|client[_-]?secret|(?:access|auth)[_-]?token)["']? *[:=] *["']?[^\s"']{8}/i,
  /password["']? *[:=] *["']?[^\s"']{8}/i,
  // An address with a user and a password.
  /:\/\/[^\s/:@]{0,128}:[^\s/@]{1,256}@/,
];

/** `path` is absolute, with forward slashes. */
export function isSecretPath(path: string): boolean {
  return SECRET_PATHS.some((pattern) => pattern.test(path));
}

/** Whether the content has a private key, or a field that is named like a credential. */
export function hasSecret(content: Buffer): boolean {
  const text = content.toString('latin1');
  return SECRET_TEXTS.some((pattern) => pattern.test(text));
}
