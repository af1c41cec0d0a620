package referee;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.w3c.dom.Element;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;

/** Names in the answers of S3, held to AWS's own model, which the SDK's classes carry. */
final class S3Shapes {
    /** Stands for the name of the operation, which a request to S3 does not have. */
    static final String OPERATION = "S3";
    private static final String MODEL = "software.amazon.awssdk.services.s3.model.";
    private static final Map<String, String> BY_ROOT = Map.of("ListVersionsResult", "ListObjectVersionsResponse",
            "ListAllMyBucketsResult", "ListBucketsResponse", "DeleteResult", "DeleteObjectsResponse",
            "CopyObjectResult", "CopyObjectResult", "LifecycleConfiguration", "GetBucketLifecycleConfigurationResponse",
            "Tagging", "GetObjectTaggingResponse",
            "VersioningConfiguration", "GetBucketVersioningResponse",
            "ServerSideEncryptionConfiguration", "ServerSideEncryptionConfiguration");

    private S3Shapes() {
    }

    static List<String> strangeInReply(RefereeReply reply) {
        List<String> strange = new ArrayList<>();
        if (reply.status() == 200 && reply.text().startsWith("<?xml")) {
            Element root = reply.xml().getDocumentElement();
            if (root.getNodeName().equals("ListBucketResult")) {
                check(root, reply.texts("KeyCount").isEmpty() ? "ListObjectsResponse" : "ListObjectsV2Response", strange);
            } else if (BY_ROOT.containsKey(root.getNodeName())) {
                check(root, BY_ROOT.get(root.getNodeName()), strange);
            } else if (!root.getNodeName().equals("LocationConstraint")) {
                strange.add("the model does not know " + root.getNodeName());
            }
        }
        return strange;
    }

    private static void check(Element root, String shape, List<String> strange) {
        try {
            check(root, (SdkPojo) Class.forName(MODEL + shape).getMethod("builder").invoke(null), strange);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(shape, e);
        }
    }

    private static void check(Element parent, SdkPojo shape, List<String> strange) {
        for (Element element : RefereeShapes.children(parent)) {
            String name = element.getNodeName();
            SdkField<?> field = shape.sdkFields().stream().filter(f -> f.unmarshallLocationName().equals(name)).findFirst()
                    .orElse(null);
            if (field == null) {
                strange.add("the model does not know " + parent.getNodeName() + "." + name);
            } else if (field.marshallingType() == MarshallingType.SDK_POJO) {
                check(element, field.constructor().get(), strange);
            } else if (field.marshallingType() == MarshallingType.LIST) {
                ListTrait list = field.getTrait(ListTrait.class);
                SdkField<?> member = list.memberFieldInfo();
                if (member.marshallingType() == MarshallingType.SDK_POJO) {
                    if (list.isFlattened()) {
                        check(element, member.constructor().get(), strange);
                    } else {
                        RefereeShapes.children(element)
                                .forEach(item -> check(item, member.constructor().get(), strange));
                    }
                }
            }
        }
    }
}
