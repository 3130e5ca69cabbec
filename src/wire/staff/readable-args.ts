// Takes out of a staff call's arguments and reason what a role below the staff log's may not read. It's pure.
//
// Histories and the list of waiting calls both use it. Everybody still sees who made which call, and when.
import { EMAIL_ISSUER, HIDDEN_ADDRESS } from '../accounts/email.ts';
import { withoutSecrets } from './staff-records.ts';

const SUBJECT = /"subject":"(?:[^"\\]|\\.?)*(?:"|$)/;

interface Said {
  /** As JSON, which may be cut off. It's empty if it's hidden. */
  readonly args: string;
  readonly why: string;
}

/** `isInRole` says whether the reader's role has this call. */
export function readableArgs({ args, why }: Said, isInRole: boolean): Said {
  if (!isInRole) return { why: withoutSecrets(args, why).why, args: '' };
  const hasAddress = args.includes(`"issuer":"${EMAIL_ISSUER}"`);
  return { why, args: hasAddress ? args.replace(SUBJECT, `"subject":"${HIDDEN_ADDRESS}"`) : args };
}
