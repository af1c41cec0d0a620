package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import data.MemberFiles;

import etcd.LocalCluster;

import history.Writes;

import image.Copy;
import image.FilePlace;
import image.Image;
import image.ImageFile;
import image.Inspected;
import image.Member;
import image.MemberReader;

import node.Programs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import scripts.export.FoundCopy;

import support.Processes;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A name from a tag or a snapshot neither leads out of a folder nor adds to an option. */
class ForeignNamesTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "main, main",
        "my-etcd_2.1, my-etcd_2.1",
        "../x, unknown",
        "/abs, unknown",
        ".., unknown",
        "-rf, unknown",
        "'a,b', unknown",
        "a;b, unknown",
        "'', unknown"
    })
    void an_export_is_filed_under_its_tag_only_if_that_is_a_plain_name(String tag, String name) {
        Member data = Member.unread("");
        Copy copy =
                new Copy(
                        "data/t/member",
                        "t",
                        Optional.empty(),
                        Optional.empty(),
                        data,
                        "",
                        Writes.UNREAD,
                        FilePlace.NONE);
        Inspected snapshot =
                new Inspected(
                        "snap-1",
                        Optional.of(tag),
                        Optional.empty(),
                        data,
                        List.of(copy),
                        false,
                        0);

        assertEquals(name, FoundCopy.of(List.of(snapshot)).get(0).etcd());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a=https://other:1,etcd-a | https://etcd-a:2380
                    etcd-a                   | https://etcd-a:2380/,b=https://other:1
                    etcd-a                   | https://etcd-a,ip:10.0.0.1
                    etcd-a                   | unix://etcd-a:2380
                    etcd-a                   | ''
                    """)
    void a_member_cannot_add_to_the_lists_of_etcd_and_keytool(String name, String url) {
        assertThrows(
                IllegalArgumentException.class,
                () -> new LocalCluster.Member(name, URI.create(url), null, folder, false));
    }

    /** Linux cannot create such a name, so it is written into the image. */
    @Test
    @Tag("ci")
    void a_file_whose_name_is_a_path_is_not_extracted() throws Exception {
        assumeTrue(Programs.onPath("mkfs.ext4").isPresent(), "mkfs.ext4 is not installed");
        String outside = folder.resolve("outside.wal").toString();
        String placeholder = outside.replace('/', '%');
        Path volume = folder.resolve("volume");
        for (String file :
                List.of(
                        "data/t/member/wal/0.wal",
                        "data/t/member/wal/" + placeholder,
                        outside.substring(1))) {
            Files.createDirectories(volume.resolve(file).getParent());
            Files.writeString(volume.resolve(file), "from the snapshot");
        }
        assertEquals(0, Processes.run(folder, "mkfs.ext4", "-qd", "volume", "image", "8M").code());
        Path image = folder.resolve("image");
        String bytes = Files.readString(image, StandardCharsets.ISO_8859_1);
        Files.writeString(image, bytes.replace(placeholder, outside), StandardCharsets.ISO_8859_1);

        try (ImageFile file = new ImageFile(image)) {
            Copy copy = MemberReader.find(new Image(file), false).copies().get(0);
            MemberFiles.extractAll(
                    (any, reading) -> reading.accept(new Image(file)), null, copy, folder);
        }

        assertFalse(Files.exists(Path.of(outside)));
        assertEquals(List.of("0.wal"), List.of(folder.resolve("data/member/wal").toFile().list()));
    }
}
