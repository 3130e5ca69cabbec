// Describes one page of a history or of the staff log.
//
// `host/staff/limited-story.ts` reads it. The console's page and the command line ask for one page after the other.

export interface StoryPage<Line> {
  /** The newest first. */
  readonly lines: readonly Line[];
  /** Each says what couldn't be read, or was deleted on purpose. */
  readonly notes: readonly string[];
  /** It's false if lines may be missing because of a fault. */
  readonly isWhole: boolean;
  /** There are older lines. Ask for them with this as `beforeMs`. */
  readonly nextMs?: number;
}
