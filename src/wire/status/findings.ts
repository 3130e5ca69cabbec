// Describes a finding: an access by a rule that would break once the world has zones or shards.

/** Counts how often one rule has made one kind of access. */
export interface Finding {
  /** The rule's name, such as `land.build`. */
  readonly rule: string;
  /** The way of dividing the world that would break the rule. */
  readonly breaksIn: 'zones' | 'shards';
  /** Says what the rule does, and what to write instead. */
  readonly text: string;
  /** Says whether a divided log may reject the rule. */
  readonly isStrict: boolean;
  /** The number of the rule's runs with this finding. */
  readonly times: number;
}
