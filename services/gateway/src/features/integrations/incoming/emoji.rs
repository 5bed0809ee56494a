//! Names of emoji in colons, as programs write them: `:fire:`.

use std::collections::HashMap;
use std::sync::LazyLock;

/// Longer names have no emoji here.
const NAME_BYTES_MAX: usize = 32;

/// What monitoring, builds and scripts use. Other names stay as they are.
const EMOJI: &str = "
    +1 👍 thumbsup 👍 -1 👎 thumbsdown 👎 ok_hand 👌 wave 👋 clap 👏 pray 🙏 muscle 💪 eyes 👀 point_right 👉
    raised_hands 🙌 tada 🎉 confetti_ball 🎊 sparkles ✨ star ⭐ trophy 🏆 heart ❤️ green_heart 💚 broken_heart 💔
    100 💯 smile 😄 grinning 😀 slightly_smiling_face 🙂 thinking_face 🤔 cry 😢 sob 😭 scream 😱 sweat_smile 😅
    sunglasses 😎 rage 😡 skull 💀 ghost 👻 robot_face 🤖 poop 💩 hankey 💩 see_no_evil 🙈 zzz 💤
    white_check_mark ✅ heavy_check_mark ✔️ ballot_box_with_check ☑️ x ❌ heavy_multiplication_x ✖️
    negative_squared_cross_mark ❎ warning ⚠️ no_entry ⛔ no_entry_sign 🚫 octagonal_sign 🛑 exclamation ❗
    heavy_exclamation_mark ❗ bangbang ‼️ grey_exclamation ❕ question ❓ grey_question ❔ information_source ℹ️
    sos 🆘 new 🆕 up 🆙 ok 🆗 fire 🔥 boom 💥 collision 💥 zap ⚡ rotating_light 🚨 siren 🚨 bell 🔔 no_bell 🔕
    mega 📣 loudspeaker 📢 speech_balloon 💬 red_circle 🔴 large_red_circle 🔴 large_orange_circle 🟠
    large_yellow_circle 🟡 large_green_circle 🟢 large_blue_circle 🔵 blue_circle 🔵 large_purple_circle 🟣
    white_circle ⚪ black_circle ⚫ green_circle 🟢 yellow_circle 🟡 orange_circle 🟠 large_red_square 🟥
    large_orange_square 🟧 large_yellow_square 🟨 large_green_square 🟩 large_blue_square 🟦
    large_orange_diamond 🔶 large_blue_diamond 🔷 small_red_triangle 🔺 small_red_triangle_down 🔻
    arrow_up ⬆️ arrow_down ⬇️ arrow_right ➡️ arrow_left ⬅️ arrow_forward ▶️ arrow_upper_right ↗️
    arrow_lower_right ↘️ arrows_counterclockwise 🔄 repeat 🔁 rewind ⏪ fast_forward ⏩ double_vertical_bar ⏸️
    black_square_for_stop ⏹️ heavy_plus_sign ➕ heavy_minus_sign ➖ rocket 🚀 ship 🚢 package 📦 gift 🎁
    truck 🚚 construction 🚧 building_construction 🏗️ hammer 🔨 hammer_and_wrench 🛠️ wrench 🔧 gear ⚙️ broom 🧹
    bug 🐛 beetle 🐞 ladybug 🐞 snail 🐌 turtle 🐢 whale 🐳 penguin 🐧 snake 🐍 crab 🦀 test_tube 🧪 microscope 🔬
    lock 🔒 unlock 🔓 closed_lock_with_key 🔐 key 🔑 shield 🛡️ mag 🔍 mag_right 🔎 link 🔗 paperclip 📎 pushpin 📌
    round_pushpin 📍 bookmark 🔖 label 🏷️ memo 📝 pencil 📝 pencil2 ✏️ clipboard 📋 page_facing_up 📄 scroll 📜
    book 📖 books 📚 green_book 📗 orange_book 📙 closed_book 📕 notebook 📓 newspaper 📰 file_folder 📁
    open_file_folder 📂 card_index_dividers 🗂️ wastebasket 🗑️ chart_with_upwards_trend 📈
    chart_with_downwards_trend 📉 bar_chart 📊 computer 💻 desktop_computer 🖥️ floppy_disk 💾 cd 💿 battery 🔋
    electric_plug 🔌 satellite 🛰️ satellite_antenna 📡 globe_with_meridians 🌐 earth_africa 🌍 cloud ☁️ sunny ☀️
    rain_cloud 🌧️ snowflake ❄️ thermometer 🌡️ droplet 💧 email 📧 envelope ✉️ incoming_envelope 📨
    inbox_tray 📥 outbox_tray 📤 telephone_receiver 📞 phone ☎️ calendar 📆 date 📅 spiral_calendar_pad 🗓️
    spiral_note_pad 🗒️ clock1 🕐 alarm_clock ⏰ stopwatch ⏱️ timer_clock ⏲️ hourglass ⌛ hourglass_flowing_sand ⏳
    moneybag 💰 dollar 💵 credit_card 💳 shopping_trolley 🛒 bulb 💡 dart 🎯 crystal_ball 🔮 checkered_flag 🏁
    triangular_flag_on_post 🚩 bust_in_silhouette 👤 busts_in_silhouette 👥 technologist 🧑‍💻 coffee ☕ beer 🍺
    beers 🍻 cake 🍰 birthday 🎂 pizza 🍕 recycle ♻️ seedling 🌱 herb 🌿 rainbow 🌈
    skin-tone-2 🏻 skin-tone-3 🏼 skin-tone-4 🏽 skin-tone-5 🏾 skin-tone-6 🏿
";

static BY_NAME: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| {
    let words: Vec<&str> = EMOJI.split_whitespace().collect();
    let pairs = words.chunks_exact(2);
    pairs
        .filter_map(|pair| Some((*pair.first()?, *pair.last()?)))
        .collect()
});

/// Replaces the names outside of words and addresses.
pub(super) fn with_emoji(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(':') {
        out.push_str(before);
        rest = after;
        let is_apart = !out.ends_with(|c: char| c.is_alphanumeric() || c == '/' || c == ':');
        let end = after
            .bytes()
            .take(NAME_BYTES_MAX)
            .position(|byte| byte == b':');
        let found = end.filter(|_| is_apart).and_then(|end| {
            let emoji = BY_NAME.get(after.get(..end)?)?;
            Some((emoji, after.get(end + 1..)?))
        });
        match found {
            Some((emoji, after)) => {
                out.push_str(emoji);
                rest = after;
            }
            None => out.push(':'),
        }
    }
    out.push_str(rest);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaces_names_of_emoji() {
        assert_eq!(EMOJI.split_whitespace().count() % 2, 0);
        assert!(BY_NAME.values().all(|emoji| !emoji.is_ascii()));
        for (theirs, ours) in [
            (":fire: on :x:", "🔥 on ❌"),
            (":wave::skin-tone-4:", "👋🏽"),
            (
                "12:100:30 a:x:b http://a/:x:",
                "12:100:30 a:x:b http://a/:x:",
            ),
            (":our_logo: ::: :", ":our_logo: ::: :"),
        ] {
            assert_eq!(with_emoji(theirs), ours);
        }
    }
}
