//! The options of `chat` and `send`.

use std::path::PathBuf;

use clap::Args;

#[derive(Debug, Args)]
pub(crate) struct UserArgs {
    /// Gateway URL. For HTTPS, the server's CA must be in the system trust store or in the file
    /// that SSL_CERT_FILE points to.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Connect to the local cluster in this data directory instead of --url.
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
    /// Your user name [default: the last name used with this server]. If you have no saved session
    /// and CHATTERBOX_PASSWORD is not set, the command creates an account. In a terminal, it asks
    /// first.
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Create the account without asking.
    #[arg(long)]
    pub(crate) sign_up: bool,
    /// Fail instead of creating an account.
    #[arg(long, conflicts_with = "sign_up")]
    pub(crate) no_sign_up: bool,
    /// Invitation link or secret, if sign-up requires an invitation.
    #[arg(long, value_name = "LINK")]
    pub(crate) invitation: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ChatArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// Room to open first, by name or by id (such as `id:7`).
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
}

#[derive(Debug, Args)]
pub(crate) struct SendArgs {
    #[command(flatten)]
    pub(crate) user: UserArgs,
    /// Room to send to, by name or by id (such as `id:7`). You must be a member.
    #[arg(long, default_value = "general")]
    pub(crate) room: String,
    /// File to attach. May be repeated.
    #[arg(long, value_name = "PATH")]
    pub(crate) file: Vec<PathBuf>,
    /// An optional #room, followed by the message text. Reads from stdin if the text is -, or if
    /// you give neither text nor --file.
    #[arg(value_name = "#ROOM] [TEXT", num_args = 0..=2)]
    pub(crate) message: Vec<String>,
}
