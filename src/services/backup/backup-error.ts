// Reports why a backup can't be read or written.
import type { EngineAnswer } from '../../runtime/ports.ts';

/** `away`: the bucket fails. `damaged`: an object is missing or wrong. `absent`: the backup lacks that time or entry. */
export type BackupFault = 'away' | 'damaged' | 'absent';

/** Its message has whole sentences for an operator. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
  readonly kind: BackupFault;
  /** Gives the reason as a clause for other sentences. */
  readonly why: string;

  constructor(kind: BackupFault, message: string, why: string = message.replace(/\.$/, '')) {
    super(message);
    this.kind = kind;
    this.why = why;
  }
}

/** The bucket has no moment at all. */
export class EmptyBackup extends BackupError {}

/** A world uploads to the bucket, but some log has been missing since the start. */
export class UnbegunBackup extends BackupError {}

/** Returns the value of a bucket's answer, or throws `BackupError`. */
export function valueOf<Value>(answer: EngineAnswer<Value>): Value {
  if (answer.kind === 'done') return answer.value;
  const { why, isDamaged } = answer;
  throw new BackupError(isDamaged === true ? 'damaged' : 'away', `${why.charAt(0).toUpperCase()}${why.slice(1)}.`, why);
}

/** Reports a fault of the whole bucket, which no other time avoids. */
export function unusable(why: string): BackupError {
  return new BackupError('away', `The backup can't be used: ${why}.`, why);
}

export function isDamage(cause: unknown): cause is BackupError {
  return cause instanceof BackupError && cause.kind === 'damaged';
}

/** Passes on every exception but damage. */
export function ignoreDamage(cause: unknown): undefined {
  if (!isDamage(cause)) throw cause;
  return undefined;
}
