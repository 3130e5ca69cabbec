// What the calls with an e-mail address share.
namespace BlueMarble
{
    /// <summary>What a mailed code is for.</summary>
    public enum CodePurpose
    {
        /// <summary>The player signs up, or links the address.</summary>
        Verify,
        /// <summary>The player sets a new password.</summary>
        Reset,
    }

    /// <summary>Why a code isn't sent, or an address isn't linked.</summary>
    public enum EmailRefusal { None, Other, NoEmail, BadEmail, TooManyMails, WrongCode, WrongCredentials, EmailTaken, IdentityBanned, TooManyIdentities }

    internal static class Email
    {
        public const string Missing = "no-email";

        public static readonly Call<Nothing, EmailRefusal> SendCode = Command("account.sendCode");
        public static readonly Call<Nothing, EmailRefusal> Link = Command("account.linkEmail");

        public static Proof AskingForCode(string email, CodePurpose purpose) =>
            Proof.Asking(SendCode.Name, JsonValue.Object().With("email", email).With("purpose", purpose == CodePurpose.Reset ? "reset" : "verify"));

        private static Call<Nothing, EmailRefusal> Command(string name) =>
            new Call<Nothing, EmailRefusal>(name, CallKind.Command, Guarantee.Linearizable, value => new Nothing(), RefusalOf);

        private static EmailRefusal RefusalOf(string reason)
        {
            switch (reason)
            {
                case Missing: return EmailRefusal.NoEmail;
                case "bad-email": return EmailRefusal.BadEmail;
                case "too-many-mails": return EmailRefusal.TooManyMails;
                case "wrong-code": return EmailRefusal.WrongCode;
                case "wrong-credentials": return EmailRefusal.WrongCredentials;
                case "email-taken": return EmailRefusal.EmailTaken;
                case "identity-banned": return EmailRefusal.IdentityBanned;
                case "too-many-identities": return EmailRefusal.TooManyIdentities;
                default: return EmailRefusal.Other;
            }
        }
    }
}
