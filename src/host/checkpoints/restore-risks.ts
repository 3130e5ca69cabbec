// Describes the reasons why a restore may double or lose goods.
//
// `region restore` names each of them before it acts, and `--json` lists them under `risks`.

export type RestoreRisk = { readonly text: string } & (
  | {
      readonly kind: 'missing-entries' | 'skipped-entries' | 'failed-entry';
      readonly from: number;
      readonly to: number;
    }
  | { readonly kind: 'feature' | 'table' | 'machine'; readonly name: string }
  | { readonly kind: 'rules' }
);

export interface Risks {
  readonly risks: readonly RestoreRisk[];
  /** False if only stock features are concerned, and only by missing entries. Released programs restore such regions. */
  readonly needsConsent: boolean;
}

/** The log of staff calls doesn't go back with a region. */
export const STAFF_CALLS_IN_DOUBT =
  'Repeats of earlier staff calls to the region get `mayBeLost`. If a change is missing, use a new --id or Idempotency-Key.';

export function missingEntries(from: number, to: number): RestoreRisk {
  return { kind: 'missing-entries', from, to, text: `The copies that the restore reads lack ${entries(from, to)}.` };
}

export function skippedEntries(from: number, to: number): RestoreRisk {
  return { kind: 'skipped-entries', from, to, text: `--skip-replay leaves ${entries(from, to)} unread.` };
}

/** `how` completes "its replay …". */
export function failedEntry(from: number, to: number, how: string): RestoreRisk {
  return {
    kind: 'failed-entry',
    from,
    to,
    text: `The restore can't read ${entries(from, to)}, because the replay ${how}.`,
  };
}

export function handWrittenFeature(name: string): RestoreRisk {
  return { kind: 'feature', name, text: `"${name}" isn't written with \`feature()\`, so its whole state goes back.` };
}

export function reloadedFeature(name: string): RestoreRisk {
  return {
    kind: 'feature',
    name,
    text: `"${name}" was reloaded after an exception, so some of its writes are unknown.`,
  };
}

export function unkeptTable(name: string, why: string): RestoreRisk {
  return { kind: 'table', name, text: `Rows of ${name} must stay, and can't: ${why}.` };
}

export function refusedRules(why: string): RestoreRisk {
  return {
    kind: 'rules',
    text: `The restored state needs newer rules, and refuses them: ${why}.`,
  };
}

export function replacedRules(): RestoreRisk {
  const text =
    'The rows that must stay need the rules that ran last, and a publish has replaced those. ' +
    'The restored state passes through them, and loses any column that they lack. Each of those columns then has its default.';
  return { kind: 'rules', text };
}

export function droppedOnTheWay(path: string): RestoreRisk {
  const text = `${path} loses its restored values. The state must follow a rename, and the rules of that publish lack it.`;
  return { kind: 'rules', text };
}

interface CopyEnd {
  readonly host: string;
  readonly last: { readonly index: number };
}

export function trailingMachine({ host: name, last }: CopyEnd, newest: CopyEnd): RestoreRisk {
  const text =
    `${name} gets closest to that position, and its copy ends at entry ${last.index}. ` +
    `It can't read the newer copy on ${newest.host}, which ends at entry ${newest.last.index}.`;
  return { kind: 'machine', name, text };
}

export function riskLines(risks: readonly RestoreRisk[]): readonly string[] {
  if (risks.length === 0) return [];
  return ["Goods may be doubled or lost, because other logs don't go back:", ...risks.map(({ text }) => `- ${text}`)];
}

/** Returns why the restore must not go on, or `undefined`. */
export function refusalFor({ risks, needsConsent }: Risks, acceptLoss: boolean | undefined): string | undefined {
  if (!needsConsent || acceptLoss === true) return undefined;
  const advice =
    'Restore a later entry, or take the whole world back with `bluemarble up --backup ADDRESS --replace`. ' +
    'To restore anyway, add --accept-loss.';
  return ['Nothing was restored.', ...riskLines(risks), advice].join('\n');
}

function entries(from: number, to: number): string {
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}
