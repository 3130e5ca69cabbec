// Reads the option `apiLevel`, which files for releases up to 0.4.0 have. It changes no rule.
//
// `world.ts` calls it before it reads the other options.
import { isLoadingFormerCode, refuseNewCode } from '../../base/former-code.ts';

const LAST_LEVEL = 4;
const UNIQUE_KEYS_LEVEL = 3;

export interface WithoutLevel {
  readonly options: unknown;
  /** Stored code that names the last level has the feature `$setup`, even without other options. */
  readonly hasSetup: boolean;
  /** The running sagas of stored code with a low level keep their short idempotency keys. */
  readonly hasShortKeys: boolean;
}

/** Returns the other options. Throws `InvalidInputError` if a new file asks for another level. */
export function takeLevel(options: unknown): WithoutLevel {
  const isFormer = isLoadingFormerCode();
  if (!Object.hasOwn(Object(options), 'apiLevel')) return { options, hasSetup: false, hasShortKeys: isFormer };
  const { apiLevel, ...others } = options as { readonly apiLevel: unknown };
  if (apiLevel !== LAST_LEVEL) {
    refuseNewCode(
      `apiLevel: ${typeof apiLevel === 'string' ? `'${apiLevel}'` : String(apiLevel)} isn't supported, because all ` +
        'code now follows the same rules. Remove apiLevel from world(), and read what changes in docs/upgrade/0.5.0.md',
    );
  }
  return {
    options: isFormer && Object.keys(others).length === 0 ? undefined : others,
    hasSetup: isFormer && apiLevel === LAST_LEVEL,
    hasShortKeys: isFormer && Number(apiLevel) < UNIQUE_KEYS_LEVEL,
  };
}
